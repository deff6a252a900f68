namespace Daybook.Projections;

/// <summary>A writer that acts on what it reads from another projection's read model.</summary>
internal interface IRollbackListener
{
    /// <summary>The sink has lost commits of a projection, which is applying them again. A wait that begins now waits for that. Must not
    /// block or throw.</summary>
    void RolledBack(ProjectionId projection, PartitionId partition);
}
