namespace Daybook.Core.Log;

/// <summary>Where one tenant is searched for, cheapest first. The numbers cross the network.</summary>
internal enum TenantSearch : byte
{
    /// <summary>Its ranges of the stream index, and the names of subscriptions.</summary>
    Streams = 1,

    /// <summary>The records at the end of each journal that a listing reads.</summary>
    RecentRecords = 2,

    /// <summary>All records, and what features store outside the journals.</summary>
    AllRecords = 3,
}
