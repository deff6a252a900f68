using System.Collections.Concurrent;

namespace Daybook.Deploys.Tests.Changes;

/// <summary>What a reaction sends for each movement of money.</summary>
public sealed record Letter(Guid Operation, int Account, long Amount);

/// <summary>The outside service that reactions call. It drops a call whose idempotency key it has seen.</summary>
public sealed class Mailbox
{
    private readonly ConcurrentDictionary<(string Reaction, Guid Key), Letter> _letters = [];

    public void Receive(string reaction, Guid key, Letter letter) => _letters.TryAdd((reaction, key), letter);

    public Letter[] From(string reaction) => [.. _letters.Where(each => each.Key.Reaction == reaction).Select(each => each.Value)];
}
