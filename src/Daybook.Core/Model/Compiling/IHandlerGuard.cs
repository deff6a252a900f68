namespace Daybook.Core.Model;

/// <summary>Is asked before each call of a handler, and receives how it ended. Called from many threads.</summary>
internal interface IHandlerGuard
{
    /// <exception cref="DaybookException">The handler is not to be called.</exception>
    void Enter();

    void Succeeded();

    /// <param name="why">What it threw, or that it did not return.</param>
    void Failed(string why);
}
