using Daybook.Generated;

namespace Daybook;

/// <summary>
/// Extension methods that register handlers, aggregates and events with source-generated code, for trimmed and native AOT applications.
/// </summary>
public static class ModelBuilderExtensions
{
    /// <summary>
    /// Registers a project's handlers, states, events and <c>IPrepare</c> classes with source-generated code instead of reflection. This
    /// works in trimmed and native AOT applications.
    /// </summary>
    /// <typeparam name="TModel">A class of that project, marked with <see cref="BookModelAttribute"/>.</typeparam>
    /// <param name="builder">The book.</param>
    /// <exception cref="DaybookException">One of them contradicts another registration; the message names it.</exception>
    public static DaybookBuilder AddModel<TModel>(this DaybookBuilder builder)
        where TModel : IBookModel
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Register(static model => TModel.Register(new ModelRegistration(model)));
    }
}
