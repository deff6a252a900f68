namespace Daybook.Core.Model;

/// <summary>Supplies the objects of behaviors and preparations.</summary>
internal interface IInjectedObjects
{
    /// <summary>Calls the object of a class; a new one each time if the class is scoped.</summary>
    /// <exception cref="DaybookException">It cannot be made; the message names the class and the reason.</exception>
    ValueTask<T> UseAsync<T>(InjectedClass injected, Func<object, ValueTask<T>> use);
}
