namespace Daybook.ZooKeeper.Recipes;

/// <summary>A process that has joined a named group in ZooKeeper, so that other processes can discover it.</summary>
/// <param name="Name">The member's name, which is unique in the group.</param>
/// <param name="Payload">The data that the member shares with the group, such as its address.</param>
/// <param name="SessionId">The id of the group member's ZooKeeper session. It changes if the member rejoins with a new session.</param>
public sealed record GroupMember(string Name, ReadOnlyMemory<byte> Payload, long SessionId);
