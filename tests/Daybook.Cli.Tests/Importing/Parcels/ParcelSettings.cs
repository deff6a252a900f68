using System.Text.Json;
using JasperFx.Events;
using JasperFx.MultiTenancy;
using Marten;
using Weasel.Core;

namespace Daybook.Cli.Tests.Importing.Parcels;

/// <summary>The options of a Marten store that change what it stores.</summary>
internal sealed record ParcelSettings
{
    public bool UsesNewtonsoft { get; init; }

    public Casing Casing { get; init; }

    /// <summary>Replaces <see cref="Casing"/> for System.Text.Json.</summary>
    public JsonNamingPolicy? Naming { get; init; }

    public EnumStorage Enums { get; init; }

    public StreamIdentity Identity { get; init; }

    public TenancyStyle Tenancy { get; init; }

    public EventAppendMode Appends { get; init; }

    public EventNamingStyle Aliases { get; init; }

    public bool PartitionsArchive { get; init; }

    public bool CanSkip { get; init; }

    public bool HasMetadata { get; init; }

    public static ParcelSettings Draw(Random random)
    {
        T Any<T>() where T : struct, Enum => random.GetItems(Enum.GetValues<T>(), 1)[0];
        var usesNewtonsoft = random.Next(2) == 0;
        return new()
        {
            UsesNewtonsoft = usesNewtonsoft, Casing = Any<Casing>(), Enums = Any<EnumStorage>(), Identity = Any<StreamIdentity>(),
            Naming = usesNewtonsoft ? null
                : random.GetItems<JsonNamingPolicy?>([null, null, JsonNamingPolicy.KebabCaseLower, JsonNamingPolicy.SnakeCaseUpper], 1)[0],
            Tenancy = Any<TenancyStyle>(), Appends = Any<EventAppendMode>(), Aliases = Any<EventNamingStyle>(),
            PartitionsArchive = random.Next(2) == 0, CanSkip = random.Next(2) == 0, HasMetadata = random.Next(2) == 0,
        };
    }

    public void ApplyTo(StoreOptions options)
    {
        options.UseSystemTextJsonForSerialization(Enums, Casing, json =>
        {
            json.AllowOutOfOrderMetadataProperties = true;
            json.PropertyNamingPolicy = Naming ?? json.PropertyNamingPolicy;
            if (UsesNewtonsoft)
                json.Converters.Add(new NewtonsoftBodies(Casing, Enums));
        });
        options.Events.StreamIdentity = Identity;
        options.Events.TenancyStyle = Tenancy;
        options.Events.AppendMode = Appends;
        options.Events.EventNamingStyle = Aliases;
        options.Events.UseArchivedStreamPartitioning = PartitionsArchive;
        options.Events.EnableStrictStreamIdentityEnforcement = false;
        options.Events.EnableEventSkippingInProjectionsOrSubscriptions = CanSkip;
        options.Events.AddEventTypes([typeof(OldScale.Weighed), typeof(NewScale.Weighed), typeof(Tombstone)]);
        if (HasMetadata)
            options.Events.MetadataConfig.EnableAll();
        if (Tenancy == TenancyStyle.Conjoined)
            options.Policies.AllDocumentsAreMultiTenanted();
    }
}
