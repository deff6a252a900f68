using Daybook.Projections;

namespace Daybook;

internal sealed partial class ProjectionRegistrations
{
    /// <summary>Adds a writer whose name is known only once it is open. It is listed as an interface, which has no name to check.</summary>
    internal void AddWriterWithoutClass(Func<IProjectionSink, IServiceProvider?, IProjectionWriter> open) => _all.Add(new Registration(
        typeof(IProjectionWriter), null, ProjectionId.Of, (sink, parts) => new OpenProjection(open(sink, parts.Services), null, null)));
}
