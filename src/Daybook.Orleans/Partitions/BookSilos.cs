using Daybook.Coordination;
using Orleans.Metadata;

namespace Daybook.Orleans.Partitions;

/// <summary>
/// The silos that can have partitions of the book: those that have called <c>OnSilos</c>. Every silo that references
/// the package has the class of the grains, so these add a property to it in their manifest.
/// </summary>
internal sealed class BookSilos(IGrainFactory grains, IClusterMembershipService members, IClusterManifestProvider manifests,
    ILocalSiloDetails self)
{
    /// <summary>The property in the manifest. Its value is the silo's newest level.</summary>
    public const string Mark = "daybook.owns-partitions";

    /// <summary>The value of the property in releases before 0.3.0.</summary>
    private const string OlderMark = "true";

    private GrainType PartitionType => grains.GetGrain<IPartitionGrain>(0).GetGrainId().Type;

    /// <summary>This one.</summary>
    public SiloAddress Self => self.SiloAddress;

    /// <summary>Stays the same when the silo restarts.</summary>
    public static string AddressOf(SiloAddress silo) => silo.Endpoint.ToString();

    /// <summary>Whether a silo runs 0.3.0.</summary>
    public bool PlacesByGrains(SiloAddress silo) => Marked([silo], mark => mark == BookLevels.V03.ToString()).Any();

    /// <summary>Those that are active.</summary>
    public HashSet<SiloAddress> Active() => [.. WithBook(AllActive())];

    /// <summary>The active silos that host the book with a release before 0.3.0. They get no partitions.</summary>
    public IEnumerable<SiloAddress> Older() => Marked(AllActive(), mark => mark == OlderMark);

    /// <summary>Whether it is known of every active silo if it has the book.</summary>
    public bool AreKnown() => AllActive().All(manifests.Current.Silos.ContainsKey);

    /// <summary>Whether an active silo lacks the book.</summary>
    public bool HasOthers() => members.CurrentSnapshot.Members.Values.Count(member => member.Status == SiloStatus.Active) > Active().Count;

    /// <summary>Those among the silos on which Orleans could place a grain.</summary>
    /// <exception cref="OrleansException">There are none.</exception>
    public SiloAddress[] Among(IEnumerable<SiloAddress> silos) => WithBook(silos).ToArray() is { Length: > 0 } found
        ? found
        : throw new OrleansException("No active silo hosts the book. Call OnSilos in at least one silo.");

    /// <summary>This silo if it has the book, and otherwise any that has.</summary>
    /// <exception cref="OrleansException">There is none.</exception>
    public SiloAddress Nearest() => Among(AllActive()) is var silos && silos.Contains(Self) ? Self : silos[0];

    /// <summary>The active silos, with or without the book.</summary>
    public IEnumerable<SiloAddress> AllActive() =>
        members.CurrentSnapshot.Members.Values.Where(member => member.Status == SiloStatus.Active).Select(member => member.SiloAddress);

    private IEnumerable<SiloAddress> WithBook(IEnumerable<SiloAddress> silos) => Marked(silos, mark => mark != OlderMark);

    private IEnumerable<SiloAddress> Marked(IEnumerable<SiloAddress> silos, Func<string, bool> matches)
    {
        var (type, known) = (PartitionType, manifests.Current.Silos);
        return silos.Where(silo => known.TryGetValue(silo, out var manifest) && manifest.Grains.TryGetValue(type, out var grain)
            && grain.Properties.TryGetValue(Mark, out var mark) && matches(mark));
    }
}

/// <summary>Marks this silo as one of the <see cref="BookSilos"/>.</summary>
internal sealed class BookSiloMark : IGrainPropertiesProvider
{
    public void Populate(Type grainClass, GrainType grainType, Dictionary<string, string> properties)
    {
        if (grainClass == typeof(PartitionGrain))
            properties[BookSilos.Mark] = BookLevels.Newest.ToString();
    }
}
