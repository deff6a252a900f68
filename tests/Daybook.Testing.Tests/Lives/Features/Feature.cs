using System.Collections.Immutable;

namespace Daybook.Testing.Tests.Lives;

/// <summary>
/// One area of the simulated shop: what it registers, the commands that its client sends, and a model of their effects. The model is kept
/// in immutable fields, so that a shallow copy preserves it for a restore.
/// </summary>
internal abstract class Feature
{
    /// <summary>Every feature, with nothing done yet. A new one is listed here, inside <see cref="Tenants"/> if it runs in every
    /// scope.</summary>
    public static Feature[] All() =>
    [
        new Accounts(), new Tenants(_ => new Shelves()), new Tenants(scope => new Customers(scope)), new Tenants(_ => new Alarms()),
        new Sensors(), new Tenants(scope => new Orders(scope)), new Scores(),
        new Tenants(scope => new Cards(scope)),
    ];

    public abstract void AddHandlers(DaybookBuilder book, int release);

    /// <summary>Adds projections, reactions, outlets and policies.</summary>
    public virtual void AddConsumers(DaybookBuilder book, int release, Outside outside)
    {
    }

    /// <summary>Chooses a command and applies it to the model. Its outcome must not depend on other features.</summary>
    /// <param name="random">Makes the choice.</param>
    /// <param name="now">The circumstances.</param>
    /// <param name="ticket">A number that no other command of this feature and scope has in this life.</param>
    /// <returns>The command, and its outcome as <see cref="Clients.Describe"/> writes it.</returns>
    public abstract (object Command, string Outcome) Next(Random random, Situation now, int ticket);

    /// <summary>Compares the book with the model.</summary>
    public abstract Task CompareAsync(Inspection inspection);

    public virtual Feature Copy() => (Feature)MemberwiseClone();
}

/// <summary>What the models depend on besides the commands.</summary>
/// <param name="Today">The day of the life, from 0.</param>
/// <param name="Release">The release of the application, from 1.</param>
/// <param name="Forgotten">How many customers each scope has forgotten. That happens in order, and no restore brings them back.</param>
internal readonly record struct Situation(int Today, int Release, ImmutableDictionary<Scope, int> Forgotten);
