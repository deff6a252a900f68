namespace Daybook.Core.Features;

/// <summary>Live results. They attach nothing to a book: their jobs run only while somebody watches, also in a client of silos.</summary>
internal sealed class LiveFeature : BookFeature;
