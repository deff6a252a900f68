using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>Holds new requests back while a partition of this process restarts, so that they wait instead of failing.</summary>
internal sealed class RequestPause(Scheduler scheduler)
{
    private readonly Signal _ended = new(scheduler);
    private volatile bool _isOn;

    public bool IsOn => _isOn;

    public void Begin() => _isOn = true;

    public void End()
    {
        _isOn = false;
        _ended.Raise();
    }

    public ValueTask PassAsync(CancellationToken cancellationToken) =>
        _isOn ? _ended.WaitForAsync(() => !_isOn, cancellationToken) : default;
}
