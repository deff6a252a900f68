using Daybook.Core.Operations;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Finds recorded commands by their id, key, aggregate or correlation.</summary>
internal sealed class LookupFeature : BookFeature, IHasQueries
{
    public override IEnumerable<RequestType> Requests =>
    [
        new(CommandQuery.Number, CommandQuery.Read),
        new(CommandSearchQuery.Number, CommandSearchQuery.Read),
        new(RejectedQuery.Number, RejectedQuery.Read),
    ];

    public IEnumerable<Query> Queries =>
        [OutcomeReport.OfCommand, KeyReport.OfKey, RejectionsReport.OfStream, TimelineReport.OfCorrelation, RejectedReport.OfPartition];
}
