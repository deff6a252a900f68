using Daybook.Generated;

namespace Daybook;

/// <summary>
/// Registers a project's handlers, states and events without reflection. The source generator implements it for the class marked with
/// <see cref="BookModelAttribute"/>; pass that class to <see cref="ModelBuilderExtensions.AddModel{TModel}"/>.
/// </summary>
public interface IBookModel
{
    /// <summary>Registers the project's handlers, states and events with a book.</summary>
    static abstract void Register(ModelRegistration model);
}

/// <summary>
/// Tells the source generator to add code to this class that registers the project's handlers, aggregates and events without reflection.
/// </summary>
/// <remarks>
/// It also registers the <c>IPrepare</c> classes, which fetch data for handlers. All are found at build time, so the book needs no
/// reflection for them at startup. The class must be a partial <see cref="System.Text.Json.Serialization.JsonSerializerContext"/> that
/// lists each command, event, state and document with <see cref="System.Text.Json.Serialization.JsonSerializableAttribute"/>.
/// </remarks>
[AttributeUsage(AttributeTargets.Class)]
public sealed class BookModelAttribute : Attribute;
