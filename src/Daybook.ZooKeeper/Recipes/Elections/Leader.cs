namespace Daybook.ZooKeeper.Recipes;

/// <summary>The process that won a ZooKeeper leader election, described by its term number and the data that it published.</summary>
/// <param name="Epoch">
/// A number that is higher than any earlier leader's, so that writes from former leaders can be rejected (a fencing token).
/// </param>
/// <param name="Payload">What the leader publishes about itself, such as its address.</param>
public sealed record Leader(Epoch Epoch, ReadOnlyMemory<byte> Payload);
