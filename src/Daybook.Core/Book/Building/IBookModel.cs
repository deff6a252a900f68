using Daybook.Generated;

namespace Daybook;

/// <summary>
/// The handlers, states and events of a project, found when it was built. The source generator implements it for the class that is marked
/// with
/// <see cref="BookModelAttribute"/>; <see cref="ModelBuilderExtensions.AddModel{TModel}"/> registers them.
/// </summary>
public interface IBookModel
{
    /// <summary>Registers everything with a book.</summary>
    static abstract void Register(ModelRegistration model);
}

/// <summary>
/// Has the source generator find the handlers, states, events and preparations of a project when it is built, so that a book examines none
/// by reflection when it
/// starts. The class is partial and a <see cref="System.Text.Json.Serialization.JsonSerializerContext"/>; it names each command, event,
/// state and document by
/// <see cref="System.Text.Json.Serialization.JsonSerializableAttribute"/>.
/// </summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class BookModelAttribute : Attribute;
