using Daybook.Core.Model;
using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>
/// A feature adds its parts to the engine, which does not know it otherwise. One instance serves all books of a process, so it keeps no
/// state. A feature with queries for operators also implements <c>IHasQueries</c>.
/// </summary>
internal abstract class BookFeature
{
    /// <summary>The features whose code or services it uses. They come before it in the list.</summary>
    public IReadOnlyList<Type> Needs { get; init; } = [];

    /// <summary>The requests that it sends to the owners of partitions.</summary>
    public virtual IEnumerable<RequestType> Requests => [];

    /// <summary>Creates its part of a model, if it has one.</summary>
    public virtual IModelFeature? NewModelPart() => null;

    /// <summary>Reads and checks its settings, before anything of a book is created.</summary>
    /// <exception cref="DaybookException">A setting is wrong.</exception>
    public virtual void Prepare(DaybookBuilder builder, BookPlan plan)
    {
    }

    /// <summary>Adds its parts to a book that is about to open its stores. It must not throw.</summary>
    public virtual void Attach(Book book, FeatureParts parts)
    {
    }
}

/// <summary>The settings of a feature that works at intervals. A simulation shortens them.</summary>
internal interface IPeriodicSettings
{
    void SetInterval(TimeSpan interval);
}
