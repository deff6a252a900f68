using Daybook.Coordination;
using Daybook.Hosting;
using Daybook.Orleans.Grains;
using Daybook.Orleans.Journals;
using Daybook.Orleans.Routing;
using Daybook.Orleans.Supervision;
using Daybook.Projections;
using Daybook.Scheduling;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.Orleans;

/// <summary>Extension methods that connect a client application to a book that runs on an Orleans cluster.</summary>
public static class ClientExtensions
{
    /// <summary>A small cluster answers them in less than a second. More would only wait there.</summary>
    private const int RequestsInFlight = 10_000;

    /// <summary>Connects this application, such as a web front end, to a book that runs on an Orleans cluster.</summary>
    /// <remarks>
    /// <para>Call it in an Orleans client (<c>UseOrleansClient</c>), or in a silo that does not host the book. It registers
    /// <see cref="IDaybook"/>, <see cref="IEventStore"/>, <see cref="IProjections"/> and the read model of each added projection, which
    /// behave as they do in a silo.</para>
    /// <para>Adds health checks tagged <c>ready</c>, <c>live</c> and <c>progress</c>. If the book is repartitioned or restored, calls and
    /// reads fail with <see cref="ErrorCode.OtherBook"/>, and <c>live</c> fails until the client is restarted.</para>
    /// </remarks>
    /// <param name="builder">The host's builder.</param>
    /// <param name="configure">Registers the handlers whose commands are sent and whose aggregates are read: those of the silos, or some of
    /// them. To read documents, add their projections and choose where the silos keep them. The client runs no projection,
    /// and chooses no store of the book.</param>
    /// <exception cref="DaybookException">A registration is wrong, or the host has a book already
    /// (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public static IHostApplicationBuilder AddDaybookClient(this IHostApplicationBuilder builder, Action<DaybookBuilder> configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(configure);
        var services = builder.Services;
        if (services.Any(service => service.ServiceType == typeof(IDaybook)))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The host already has a book. Silos add it with {nameof(DaybookHostingExtensions.AddDaybook)}; use " +
                $"{nameof(AddDaybookClient)} only in hosts that own no partitions.");
        var book = new DaybookBuilder().Configure(options => options.MaxRequestsInFlight = RequestsInFlight);
        configure(book);
        if (book.DocumentTypes.Count > 0 && !book.Setup.HasProjectionSink)
            throw new DaybookException(ErrorCode.InvalidArgument,
                "A client must read projections from the database that the silos write to. Call UsePostgresProjections(…) with the same " +
                "settings as the silos.");
        services.AddSingleton(provider => NewNetwork(provider, book.Scheduler));
        services.AddSingleton<ClusterNetwork>(provider => provider.GetRequiredService<SpreadNetwork>());
        services.AddGrainService<RouteService>(); // only a silo starts it
        ClusterClockAttribute.AddTo(services);
        OtherErrorsCodec.AddTo(services);
        HostedBook.AddTo(services, HostOf, isClient: true);
        ClientHealthCheck.AddTo(services, HostOf);
        if (services.Any(service => service.ServiceType == typeof(ILocalSiloDetails)))
            SiloExtensions.StartBookFirst(services);
        GrainRegistration.Of(book)?.AddTo(services);
        book.Setup.RegisterClient(services, provider => provider.GetRequiredService<ClusterNetwork>(), DescribeAsync);
        return builder;
    }

    private static BookHost HostOf(IServiceProvider services) => services.GetServices<BookHost>().First(); // AddDaybook may add another

    private static SpreadNetwork NewNetwork(IServiceProvider services, Scheduler scheduler) =>
        services.GetService<ILocalSiloDetails>() is null
            ? ActivatorUtilities.CreateInstance<ClientNetwork>(services, scheduler)
            : ActivatorUtilities.CreateInstance<SiloNetwork>(services, scheduler);

    private static async Task<DescribedBook> DescribeAsync(IServiceProvider services, Guid? known)
    {
        var described = await services.GetRequiredService<SpreadNetwork>().DescribeAsync(known).ConfigureAwait(false);
        return new(described.Book, described.Partitions, PlacementRule.FromStored(described.Placement), described.Level ?? BookLevels.V06);
    }
}
