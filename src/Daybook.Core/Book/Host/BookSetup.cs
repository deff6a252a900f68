using Microsoft.Extensions.DependencyInjection;

namespace Daybook;

/// <summary>What the other packages of Daybook configure on a <see cref="DaybookBuilder"/>, and applications do not.</summary>
internal sealed class BookSetup(DaybookBuilder builder)
{
    /// <summary>The options so far.</summary>
    public DaybookOptions Options => builder.Options;

    /// <summary>Whether a store was chosen for the read models.</summary>
    public bool HasProjectionSink => builder.HasProjectionSink;

    /// <summary>Puts tiers under the ledgers; null for none.</summary>
    public TierFactory? Tiers => builder.Tiers;

    /// <summary>The plugins; null for none.</summary>
    public IBookExtension? Extension => builder.Extension;

    public void UseTiers(TierFactory tiers) => builder.Tiers = tiers;

    public void UseExtension(IBookExtension extension) => builder.Extension = extension;

    /// <summary>Has the warm-up of a host use the same kind of store as the book, instead of memory.</summary>
    /// <param name="useFolder">Configures another book to keep its data in the given folder.</param>
    public void UseWarmUpStore(Action<DaybookBuilder, string> useFolder) => builder.KeepRehearsal = useFolder;

    /// <summary>Adds services to the container of the host that the book is added to.</summary>
    /// <param name="add">Gets the services and the key of the book, if it has one.</param>
    public void AddServices(Action<IServiceCollection, string?> add) => builder.AddToHost += add;
}
