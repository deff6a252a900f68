using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Coordination;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Ledgers;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <content>What was chosen, for those who open a book or a part of one: hosts, silos, simulations and the tool.</content>
public sealed partial class DaybookBuilder
{
    /// <summary>The way in for the other packages of Daybook.</summary>
    internal BookSetup Setup => field ??= new(this);

    /// <summary>
    /// What is registered, for a process that owns nothing, and for a host that needs it before its book is started. The book uses the
    /// same; nothing can be registered after it.
    /// </summary>
    /// <exception cref="DaybookException">An option or registration is wrong; the message names it.</exception>
    internal BookModel BuildModel()
    {
        Options.Validate();
        return _built ??= Build();
    }

    private BookModel Build()
    {
        ApplyOptions(_model);
        return _model.Build();
    }

    private void ApplyOptions(BookModelBuilder model) => model.WritesSnapshots = Options.SnapshotEvery > 0;

    /// <summary>All that handlers, states and events were registered by so far: what makes the same model anew.</summary>
    internal IReadOnlyList<Action<BookModelBuilder>> Registrations => [ApplyOptions, .. _registrations];

    /// <summary>The read models alone, for a process that owns nothing of the book. It must have chosen their store.</summary>
    internal ReadModels ReadModels(
        IServiceProvider services, ReadModelSite site, BookClosing closing, TimeProvider time, ILoggerFactory logging) =>
        new(PlanOf(Projections, new CodecDecoder(new CurrentModel(BuildModel(), new InjectedObjects(services))), services)
            with { MayRun = false, Site = site }, new BookReadiness(Scheduler), closing, time, logging);

    /// <summary>How documents are written where nothing else was chosen. A program without reflection has only the contexts of its
    /// models.</summary>
    internal JsonSerializerOptions DocumentJson => TypeReflection.IsSupported
        ? JsonSerializerOptions.Default
        : new() { TypeInfoResolver = JsonTypeInfoResolver.Combine([.. _model.Json, TimerJson.Default]) };

    /// <summary>Whether somebody chose where read models are kept.</summary>
    internal bool HasProjectionSink => _sink is not null;

    /// <summary>Which keys belong to tenants.</summary>
    internal ReservedKeys Reserved => _model.Reserved;

    /// <summary>The scope of the calling code, shared by the book and the host that opens it.</summary>
    internal AmbientTenant Ambient { get; } = new();

    /// <summary>The options as they are now.</summary>
    internal DaybookOptions Options { get; } = new();

    /// <summary>Opens the ledgers; null while none were chosen.</summary>
    internal Func<CancellationToken, ValueTask<ILedgerStore>>? Ledgers
    {
        get;
        private set
        {
            field = value;
            Setup.OpenUnmigrated = null;
        }
    }

    /// <summary>Opens the coordinator; null while none was chosen.</summary>
    internal Func<CancellationToken, ValueTask<ICoordinator>>? Coordinator
    {
        get;
        private set
        {
            field = value;
            Setup.OpenUnmigrated = null;
        }
    }

    /// <summary>Whether the book may open with a key store that has none of its keys.</summary>
    internal bool AllowsMissingKeys { get; set; }

    /// <summary>The settings of features.</summary>
    internal FeatureServices Settings { get; } = new();

    internal DaybookBuilder Register(Action<BookModelBuilder> registration)
    {
        registration(_model);
        _registrations.Add(registration);
        return this;
    }

    /// <summary>The projections that were added so far.</summary>
    internal ProjectionRegistrations Projections { get; private set; } = new();

    /// <inheritdoc cref="ProjectionOptions.ReplyTimeout"/>
    internal TimeSpan ReplyTimeout => _projectionOptions.ReplyTimeout;

    /// <summary>Forgets projections, reactions and plugins, for a program that only reads what is stored.</summary>
    internal DaybookBuilder WithoutProjections()
    {
        (Projections, _sink) = (new(), null);
        (Setup.Extension, Setup.IsStandIn) = (null, true);
        Ambient.IsRequired = false;
        return this;
    }

    /// <summary>What projections are opened on: a sink of their own, of the kind that the book has.</summary>
    internal ReadModelPlan PlanOf(ProjectionRegistrations projections, IEventDecoder decoder, IServiceProvider? services)
    {
        _projectionOptions.Validate();
        projections.Check();
        if (Ambient.IsRequired)
            TenantTables.Check(projections.Tables);
        var (scheduler, json) = (Scheduler, DocumentJson); // as they are now: the builder may go on to open another book
        var models = (decoder as CodecDecoder)?.Models;
        if (decoder is CodecDecoder own && projections.HasStates)
            own.States = new StateRedactions(own.Models, projections.StatesIn(own.Models.First));
        return new ReadModelPlan
        {
            Sink = _sink ?? (_ => new(new MemoryProjections(json))),
            Projections = (sink, parts) =>
                [.. projections.Open(sink, parts with { Services = services, WrapReaction = Setup.WrapReaction, Models = models })],
            Options = _projectionOptions,
            Documents = projections.Documents,
            Names = [.. projections.Names.Select(each => each.Name)],
            Classes = [.. projections.Names],
            Waited = projections.Waited,
            Reactions = projections.Starts,
            SendsTimers = projections.SendsTimers,
            Decoder = decoder,
            Scheduler = scheduler,
        };
    }

    internal static T Chosen<T>(T? chosen, string what)
        where T : class =>
        chosen ?? throw new DaybookException(ErrorCode.InvalidArgument,
            $"No {what} were chosen for the book; call UseEmbedded(folder), UseBookKeeper(zooKeeper), or UseMemory() in a test.");
}
