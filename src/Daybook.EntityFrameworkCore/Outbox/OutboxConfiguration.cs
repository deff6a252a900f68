using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.EntityFrameworkCore;

/// <summary>Adds the outbox to the options of its context. It is registered as an open generic, so it stays when a test removes the
/// context's own configurations to replace the database.</summary>
internal sealed class OutboxConfiguration<TContext> : IDbContextOptionsConfiguration<TContext>
    where TContext : DbContext
{
    public void Configure(IServiceProvider serviceProvider, DbContextOptionsBuilder optionsBuilder)
    {
        if (serviceProvider.GetKeyedService<OutboxInterceptor>(typeof(TContext)) is { } interceptor)
            ((IDbContextOptionsBuilderInfrastructure)optionsBuilder.AddInterceptors(interceptor)).AddOrUpdateExtension(new EndExtension());
    }
}

/// <summary>Reports that a context is disposed or returns to its pool, which no interceptor is told.</summary>
internal sealed class ContextEnd : IResettableService, IDisposable
{
    private Action? _ended;

    /// <summary>Does nothing with <c>UseInternalServiceProvider</c>, which ignores the services of extensions.</summary>
    public static void Watch(DbContext context, Action ended) => context.GetInfrastructure().GetService<ContextEnd>()?._ended = ended;

    public void Dispose() => ResetState();

    public void ResetState() => Interlocked.Exchange(ref _ended, null)?.Invoke();

    public Task ResetStateAsync(CancellationToken cancellationToken = default)
    {
        ResetState();
        return Task.CompletedTask;
    }
}

/// <summary>Gives each context a <see cref="ContextEnd"/>.</summary>
internal sealed class EndExtension : IDbContextOptionsExtension
{
    public DbContextOptionsExtensionInfo Info => field ??= new Description(this);

    public void ApplyServices(IServiceCollection services) =>
        services.AddScoped<ContextEnd>().AddScoped<IResettableService>(scope => scope.GetRequiredService<ContextEnd>());

    public void Validate(IDbContextOptions options)
    {
    }

    private sealed class Description(EndExtension extension) : DbContextOptionsExtensionInfo(extension)
    {
        public override bool IsDatabaseProvider => false;

        public override string LogFragment => "DaybookOutbox ";

        public override int GetServiceProviderHashCode() => 0;

        public override bool ShouldUseSameServiceProvider(DbContextOptionsExtensionInfo other) => other is Description;

        public override void PopulateDebugInfo(IDictionary<string, string> debugInfo) => debugInfo["Daybook:Outbox"] = "1";
    }
}
