using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook.Core.Tests.Records;

/// <summary>Pins what level 0.6.0 adds for reactions that run by command.</summary>
public sealed class OrderedReactionBytesTests
{
    [Fact]
    public void Progress_keeps_its_form()
    {
        const string Command = "00000001-0002-0003-0004-000000000005";
        var stored = Encoding.UTF8.GetBytes(
            $$"""{"format":1,"epoch":7,"history":[[60,42]],"ahead":[{"offset":44,"command":"{{Command}}"}]}""");

        var state = ProgressState.Parse(new("reactions/a.0", stored, 0));

        Assert.Equal(new HandledRecord(44, Guid.Parse(Command)), Assert.Single(state.Ahead!));
        Assert.Equal(stored, state.ToBytes());
    }

    [Fact]
    public void Request_keeps_its_kind_and_arguments()
    {
        var request = new BranchRpc(new(3), new("a", new TransactionId(new(1), new(4), 5), new(2, 9), 6));
        using var encoder = new RecordEncoder();

        request.Write(encoder);

        Assert.Equal("37 03016101040502090000000000000006", $"{(int)request.Kind} {Convert.ToHexString(encoder.WrittenSpan)}");
    }
}
