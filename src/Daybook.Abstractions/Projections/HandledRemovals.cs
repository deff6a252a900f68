namespace Daybook.Projections;

/// <summary>The removals that a projection follows by itself, by handling their notices.</summary>
[Flags]
public enum HandledRemovals
{
    /// <summary>None. Daybook applies the remaining events again after each removal.</summary>
    None = 0,

    /// <summary>Forgetting a person. The notice is <c>DataSubjectForgotten</c>.</summary>
    Forgetting = 1,

    /// <summary>Redacting an event. The notice is <c>EventRedacted</c>.</summary>
    Redaction = 2,

    /// <summary>Deleting an aggregate. The notice is <c>AggregateDeleted</c>.</summary>
    AggregateDeletion = 4,

    /// <summary>Deleting a tenant. The notice is <c>TenantDeleted</c>. A tenant's documents are deleted without it.</summary>
    TenantDeletion = 8,

    /// <summary>All four.</summary>
    All = Forgetting | Redaction | AggregateDeletion | TenantDeletion,
}
