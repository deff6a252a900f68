using System.Reflection;
using Daybook.Core.Common;
using Daybook.Core.Rpc;
using Daybook.Core.Tests.Engine;
using Daybook.Servers;

namespace Daybook.Core.Tests.Remote;

/// <summary>
/// The requests of 0.6.0, whose processes share a cluster with this version during a rolling upgrade. Each line of the file has a kind, its
/// class, the bytes of a request, and those of a response if one was recorded. Never change a line.
/// </summary>
public sealed class ReleasedRequestTests
{
    private static readonly Guid s_book = new("00112233-4455-6677-8899-aabbccddeeff");

    private static readonly string[][] s_lines =
        [.. File.ReadLines(Checkout.PathOf("tests", "Releases", "0.6.0", "requests.txt")).Select(line => line.Split(' '))];

    [Fact]
    public async Task Every_request_and_response_is_read_and_written_as_it_was()
    {
        await using var book = await Books.OpenAsync();
        Assert.NotEmpty(s_lines);
        Assert.All(s_lines, line =>
        {
            var decoder = new RecordDecoder(Convert.FromHexString(line[2]));
            var request = PartitionServer.Read(Enum.Parse<RpcKind>(line[0]), ref decoder, book.Client.Models.Now);
            using var encoder = new RecordEncoder();
            request.Write(encoder);

            Assert.True(decoder.AtEnd);
            Assert.Equal(string.Join(' ', line[..3]),
                $"{request.Kind:D} {request.GetType().Name} {Convert.ToHexString(encoder.WrittenSpan)}");
            Assert.All(line[3..], response => Assert.Equal(response, RewriteAnyResponse(request, response)));
        });
    }

    [Fact]
    public void Frames_with_and_without_a_ticket_keep_their_bytes()
    {
        const string Book = "33221100554477668899AABBCCDDEEFF", Request = "0A03";

        Assert.Equal("02" + Book + Request, Convert.ToHexString(RpcFrame.Of(new RangeRpc(new(3)), s_book)));
        Assert.Equal("03" + new string('F', 32) + Book + Request,
            Convert.ToHexString(RpcFrame.Of(new RangeRpc(new(3)), s_book, Guid.AllBitsSet)));
    }

    internal static string RewriteAnyResponse(RpcRequest request, string hex) =>
        (string)typeof(ReleasedRequestTests).GetMethod(nameof(RewriteResponse), BindingFlags.NonPublic | BindingFlags.Static)!
            .MakeGenericMethod(WriterOf(request).GetParameters()[1].ParameterType).Invoke(null, [request, hex])!;

    internal static MethodInfo WriterOf(RpcRequest request) =>
        request.GetType().GetMethod("WriteResponse", BindingFlags.NonPublic | BindingFlags.Instance)!;

    private static string RewriteResponse<T>(RpcRequest<T> request, string hex)
    {
        var decoder = new RecordDecoder(Convert.FromHexString(hex));
        using var encoder = new RecordEncoder();
        WriterOf(request).Invoke(request, [encoder, request.ReadResponse(ref decoder)]);
        return Convert.ToHexString(encoder.WrittenSpan);
    }
}
