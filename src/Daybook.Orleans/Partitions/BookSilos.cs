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

    private GrainType PartitionType => grains.GetGrain<IPartitionGrain>(0).GetGrainId().Type;

    /// <summary>This one.</summary>
    public SiloAddress Self => self.SiloAddress;

    /// <summary>Stays the same when the silo restarts.</summary>
    public static string AddressOf(SiloAddress silo) => silo.Endpoint.ToString();

    /// <summary>Those that are active.</summary>
    public HashSet<SiloAddress> Active() => [.. WithBook(AllActive())];

    /// <summary>Whether it is known of every active silo if it has the book.</summary>
    public bool AreKnown() => AllActive().All(manifests.Current.Silos.ContainsKey);

    /// <summary>Whether an active silo lacks the book.</summary>
    public bool HasOthers() => members.CurrentSnapshot.Members.Values.Count(member => member.Status == SiloStatus.Active) > Active().Count;

    /// <summary>An active silo that is known to lack the book; null if there is none.</summary>
    public SiloAddress? AnyWithoutBook()
    {
        var known = AllActive().Where(manifests.Current.Silos.ContainsKey).ToList();
        return known.Except(WithBook(known)).FirstOrDefault();
    }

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

    private IEnumerable<SiloAddress> WithBook(IEnumerable<SiloAddress> silos)
    {
        var (type, known) = (PartitionType, manifests.Current.Silos);
        return silos.Where(silo => known.TryGetValue(silo, out var manifest) && manifest.Grains.TryGetValue(type, out var grain)
            && grain.Properties.ContainsKey(Mark));
    }
}
