using Daybook.Coordination;
using Daybook.Embedded.Coordination;
using Daybook.Testing.Compliance;
using Daybook.Testing.Faults;

namespace Daybook.Embedded.Tests.Coordination;

/// <summary>The suite under Windows' rules, where a restart is a power loss.</summary>
public sealed class SimulatedCoordinatorComplianceTests : CoordinatorCompliance, IAsyncLifetime
{
    private readonly SimulatedFileSystem _files = new(seed: 7) { Faults = { SharingViolationRate = 0.2 } };
    private LocalCoordinator? _coordinator;

    public static TheoryData<string> Statements => [.. StatementsOf<CoordinatorCompliance>()];

    [Theory, MemberData(nameof(Statements))]
    public Task Holds(string statement) => RunAsync(statement);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_coordinator is not null)
            await _coordinator.DisposeAsync();
    }

    protected override async ValueTask<ICoordinator> OpenCoordinatorAsync() =>
        _coordinator = await LocalCoordinator.OpenAsync("coordination", _files);

    protected override async ValueTask<ICoordinator?> RestartAsync(ICoordinator coordinator)
    {
        _files.Crash();
        return await OpenCoordinatorAsync();
    }
}
