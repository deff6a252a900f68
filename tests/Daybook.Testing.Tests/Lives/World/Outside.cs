using System.Collections.Immutable;

namespace Daybook.Testing.Tests.Lives;

/// <summary>What the application has done outside its book.</summary>
internal sealed record Effects
{
    /// <summary>The idempotency keys that the payment service has seen for each order. Each one charges the card.</summary>
    public ImmutableDictionary<string, ImmutableHashSet<Guid>> Charges { get; init; } = [];

    public ImmutableHashSet<string> Mailed { get; init; } = [];

    /// <summary>The movements that any topic has accepted.</summary>
    public ImmutableHashSet<string> Published { get; init; } = [];

    /// <summary>The events that the subscribers have handled.</summary>
    public ImmutableHashSet<string> Received { get; init; } = [];
}

/// <summary>The services that the application calls: payments, mail and a message broker. It is also the reactions' container.</summary>
internal sealed class Outside : IServiceProvider
{
    public Outside() => Topic = new Topic(this);

    /// <summary>A restore sets it back to the time of the backup, so that work that was pending then has to be done again.</summary>
    public Effects Effects { get; set; } = new();

    /// <summary>Where the outlet publishes. A book with a new id needs a new topic.</summary>
    public Topic Topic { get; set; }

    /// <summary>Whether the payment service and the broker are down.</summary>
    public bool HasOutage { get; set; }

    /// <summary>Whether mail reaches every address, as it does while an operator replays dead letters.</summary>
    public bool DeliversAllMail { get; set; }

    /// <summary>The saga derives the id of its first command from this. Only a seeded fault changes it.</summary>
    public Func<string> ReservingStep { get; set; } = () => "reserve";

    /// <summary>Whether billing gets its events in the book's order.</summary>
    public bool BillsInOrder { get; set; }

    /// <summary>Is told of each call of a consumer. See <see cref="PauseAudit.Note"/>.</summary>
    public Action<string, RecordedEvent?> Called { get; set; } = (_, _) => { };

    /// <summary>Seeds a bug: the digest of commands passes the events at which it should park.</summary>
    public bool DigestPassesPoison { get; set; }

    /// <summary>Whether the digests fail at the next event, and at all of its stream.</summary>
    public bool PoisonsDigests { get; set; }

    public StreamId? Poisoned { get; set; }

    /// <summary>What a digest hashes for an event.</summary>
    public string NameOf(RecordedEvent recorded) => PoisonsDigests && (Poisoned ??= recorded.Stream) == recorded.Stream
        ? throw new InvalidOperationException("The event is poisoned.")
        : Digest.NameOf(recorded);

    public object? GetService(Type serviceType) => serviceType == typeof(Outside) ? this : null;

    /// <summary>A key that was used before charges nothing, even if it was for another order.</summary>
    public void Charge(string order, IdempotencyId key)
    {
        if (HasOutage)
            throw new IOException("The payment service is down.");
        if (Effects.Charges.Values.Any(keys => keys.Contains(key.Value)))
            return;
        Effects = Effects with { Charges = Effects.Charges.SetItem(order, Effects.Charges.GetValueOrDefault(order, []).Add(key.Value)) };
    }

    public void Mail(Scope scope, Placed order)
    {
        if (!order.AddressWorks && !DeliversAllMail)
            throw new IOException("The mail server does not take this address.");
        Effects = Effects with { Mailed = Effects.Mailed.Add(scope.Stored(order.Order)) };
    }
}
