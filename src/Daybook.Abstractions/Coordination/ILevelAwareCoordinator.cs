namespace Daybook.Coordination;

/// <summary>A coordinator with a storage format that earlier releases cannot read, so it must know the level of its book.</summary>
internal interface ILevelAwareCoordinator
{
    /// <summary>Names the record that holds the level. Until then, the coordinator writes its oldest format.</summary>
    /// <param name="key">The key of the record.</param>
    /// <param name="levelOf">Reads the level from it. Never throws.</param>
    void Follow(string key, Func<CoordinationRecord, Version> levelOf);
}
