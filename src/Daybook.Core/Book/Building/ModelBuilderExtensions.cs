using Daybook.Generated;

namespace Daybook;

/// <summary>Extension methods that register source-generated models.</summary>
public static class ModelBuilderExtensions
{
    /// <summary>
    /// Registers what the source generator has found in a project: its handlers, states, events and preparations. The book then examines
    /// none of them by reflection, and works in programs that are trimmed or compiled ahead of time.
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
