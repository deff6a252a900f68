namespace Daybook.ZooKeeper.Recipes;

/// <summary>A member of a group.</summary>
/// <param name="Name">Its name, unique in the group.</param>
/// <param name="Payload">What it publishes about itself.</param>
/// <param name="SessionId">The id of the member's session. It changes if the member rejoins with a new session.</param>
public sealed record GroupMember(string Name, ReadOnlyMemory<byte> Payload, long SessionId);
