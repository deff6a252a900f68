using System.Runtime.CompilerServices;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Kind <see cref="RecordKind.RecoveryCommands"/>: remembered commands and where their records stand, oldest first;
/// read one after the other.</summary>
internal ref struct RecoveryCommandsRecord
{
    private const int LeastCommandBytes = 17;
    private RecordDecoder _decoder;
    private int _left;

    private RecoveryCommandsRecord(ReadOnlySpan<byte> body)
    {
        _decoder = new RecordDecoder(body);
        _left = _decoder.ReadCountOf(LeastCommandBytes);
    }

    public KeyValuePair<Guid, Location> Current { get; private set; }

    public static void Write(RecordEncoder encoder, ReadOnlySpan<KeyValuePair<Guid, Location>> commands)
    {
        encoder.WriteVarint(commands.Length);
        foreach (var (id, at) in commands)
        {
            encoder.WriteGuid(id);
            encoder.WriteLocation(at);
        }
    }

    public static RecoveryCommandsRecord Read(ReadOnlySpan<byte> body) => new(body);

    public readonly RecoveryCommandsRecord GetEnumerator() => this;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool MoveNext()
    {
        if (_left == 0)
            return false;
        _left--;
        Current = new(_decoder.ReadGuid(), _decoder.ReadLocation());
        return true;
    }
}
