using System.Collections.Immutable;

namespace Daybook.Testing.Tests.Lives;

/// <summary>
/// Runs a feature in every <see cref="Scope"/>, each with a separate model and a share of the commands. The scopes count their tickets
/// separately, so they use the same command ids, as well as the feature's keys, tags, unique values and data subjects.
/// </summary>
/// <param name="create">Makes the feature's model for one scope.</param>
internal sealed class Tenants(Func<Scope, Feature> create) : Feature
{
    /// <summary>All copies share it, so that no ticket is used again after a restore.</summary>
    private readonly Dictionary<Scope, int> _tickets = Scope.All.ToDictionary(scope => scope, _ => 0);

    private ImmutableDictionary<Scope, Feature> _models = Scope.All.ToImmutableDictionary(scope => scope, create);

    public IEnumerable<Feature> Models => _models.Values;

    public override void AddHandlers(DaybookBuilder book, int release) => _models[default].AddHandlers(book, release);

    public override void AddConsumers(DaybookBuilder book, int release, Outside outside) =>
        _models[default].AddConsumers(book, release, outside);

    public override (object Command, string Outcome) Next(Random random, Situation now, int ticket)
    {
        var scope = Scope.Any(random);
        var (model, own) = (_models[scope], ++_tickets[scope]);
        var (command, outcome) = model.Next(random, now, own);
        return (new ScopedCommand(scope, command, CommandId.From(model.GetType().Name, $"{own}")), outcome);
    }

    public override async Task CompareAsync(Inspection inspection)
    {
        foreach (var scope in Scope.All)
            await _models[scope].CompareAsync(inspection.In(scope));
    }

    public override Feature Copy()
    {
        var copy = (Tenants)base.Copy();
        copy._models = _models.ToImmutableDictionary(each => each.Key, each => each.Value.Copy());
        return copy;
    }
}
