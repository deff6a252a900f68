using System.Buffers;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.AspNetCore;

/// <summary>The body of a request in memory. A large one holds a part of the <see cref="BodyBudget"/> until it is disposed.</summary>
internal sealed class BufferedBody : IDisposable
{
    private const int FirstBuffer = 1024;

    private byte[] _buffer = [];
    private int _length;
    private List<IDisposable>? _leases;

    /// <summary>The content, without a byte order mark.</summary>
    public ReadOnlyMemory<byte> Bytes =>
        _buffer.AsMemory(_buffer.AsSpan(0, _length).StartsWith(Encoding.UTF8.Preamble) ? 3.._length : .._length);

    /// <exception cref="DaybookException"><see cref="ErrorCode.Overloaded"/>: there is no memory for it now.</exception>
    /// <exception cref="HttpProblemException">413: there never is.</exception>
    public static async ValueTask<BufferedBody> ReadAsync(HttpContext context)
    {
        var body = new BufferedBody();
        try
        {
            await body.FillAsync(context).ConfigureAwait(false);
            return body;
        }
        catch
        {
            body.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        _leases?.ForEach(lease => lease.Dispose());
        (_buffer, _length, _leases) = ([], 0, null);
    }

    private static BodyBudget BudgetOf(HttpContext context) => context.RequestServices?.GetService<BodyBudget>() ?? BodyBudget.OfProcess;

    private async ValueTask FillAsync(HttpContext context)
    {
        if (TryTakeWhole(context.Request))
            return;
        int read;
        do
        {
            if (_length == _buffer.Length)
                Grow(context);
            _length += read = await context.Request.Body.ReadAsync(_buffer.AsMemory(_length), context.RequestAborted).ConfigureAwait(false);
        }
        while (read > 0);
        _leases?.Add(await BudgetOf(context).TurnAsync(_length, context.RequestAborted).ConfigureAwait(false));
    }

    /// <summary>A small body has usually arrived with its headers. Taking it from the pipe saves two reads through the stream.</summary>
    private bool TryTakeWhole(HttpRequest request)
    {
        if (request.ContentLength is not <= BodyBudget.SmallBody || !request.BodyReader.TryRead(out var arrived))
            return false;
        var isWhole = arrived.IsCompleted && arrived.Buffer.Length == request.ContentLength;
        if (isWhole)
            (_buffer, _length) = (arrived.Buffer.ToArray(), (int)arrived.Buffer.Length);
        request.BodyReader.AdvanceTo(isWhole ? arrived.Buffer.End : arrived.Buffer.Start);
        return isWhole;
    }

    /// <summary>The buffer follows what has arrived, not what is announced. One spare byte lets the last read find the end.</summary>
    private void Grow(HttpContext context)
    {
        var size = Math.Max(FirstBuffer, 2L * _length);
        if (context.Request.ContentLength is { } announced && announced >= _length)
            size = announced < size + 1 ? announced + 1 : size;
        if (size > BodyBudget.SmallBody)
        {
            var budget = BudgetOf(context);
            if ((size = Math.Min(size, budget.Capacity)) <= _length)
                throw budget.TooLarge();
            var more = budget.Reserve((int)size - (_leases is null ? 0 : _length));
            (_leases ??= []).Add(more);
        }
        Array.Resize(ref _buffer, (int)size);
    }
}
