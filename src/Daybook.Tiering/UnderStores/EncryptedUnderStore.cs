using System.Security.Cryptography;

namespace Daybook.Tiering;

/// <summary>Encrypts what another under-store keeps, in blocks, so that a part is read without the rest.</summary>
internal sealed class EncryptedUnderStore(IUnderStore inner, IKeyProvider keys) : IUnderStore
{
    public string Place => inner.Place;

    public async ValueTask PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default)
    {
        UnderStoreErrors.CheckObject(name, content);
        var key = await keys.CurrentAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await inner.PutAsync(name, Encrypt(key, name, content.Span), cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException taken) when (taken.Code == ErrorCode.VersionMismatch) // the same content never has the same bytes twice
        {
            await this.ExpectAsync(name, content, cancellationToken).ConfigureAwait(false);
        }
    }

    public async ValueTask<int> ReadAsync(string name, long offset, Memory<byte> destination, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        var (first, skip) = Math.DivRem(offset, EncryptedBlock.ContentBytes);
        var blocks = (skip + destination.Length + EncryptedBlock.ContentBytes - 1) / EncryptedBlock.ContentBytes;
        var stored = BufferPool<byte>.Instance.Rent((int)blocks * EncryptedBlock.Bytes);
        try
        {
            var encrypted = stored.AsMemory(0, (int)blocks * EncryptedBlock.Bytes);
            var length = await inner.ReadAsync(name, first * EncryptedBlock.Bytes, encrypted, cancellationToken).ConfigureAwait(false);
            var read = 0;
            for (var start = 0; start < length; start += EncryptedBlock.Bytes, skip = 0)
            {
                var block = encrypted[start..Math.Min(start + EncryptedBlock.Bytes, length)];
                var content = await DecryptAsync(name, first++, block, cancellationToken).ConfigureAwait(false);
                var part = content[(int)Math.Min(skip, content.Length)..];
                part = part[..Math.Min(part.Length, destination.Length - read)];
                part.CopyTo(destination[read..]);
                read += part.Length;
            }
            return read;
        }
        finally
        {
            BufferPool<byte>.Instance.Return(stored, clearArray: true);
        }
    }

    public IAsyncEnumerable<string> ListAsync(string prefix, CancellationToken cancellationToken = default) =>
        inner.ListAsync(prefix, cancellationToken);

    public ValueTask DeleteAsync(string name, CancellationToken cancellationToken = default) => inner.DeleteAsync(name, cancellationToken);

    private static byte[] Encrypt(EncryptionKey key, string name, ReadOnlySpan<byte> content)
    {
        var blocks = (content.Length + EncryptedBlock.ContentBytes - 1) / EncryptedBlock.ContentBytes;
        var stored = new byte[content.Length + (blocks * EncryptedBlock.HeaderBytes)];
        for (var number = 0; number < blocks; number++)
        {
            var part = content[(number * EncryptedBlock.ContentBytes)..];
            part = part[..Math.Min(part.Length, EncryptedBlock.ContentBytes)];
            EncryptedBlock.Encrypt(key, name, number, part,
                stored.AsSpan(number * EncryptedBlock.Bytes, EncryptedBlock.HeaderBytes + part.Length));
        }
        return stored;
    }

    private async ValueTask<Memory<byte>> DecryptAsync(string name, long number, Memory<byte> block, CancellationToken cancellationToken)
    {
        if (block.Length <= EncryptedBlock.HeaderBytes)
            throw UnderStoreErrors.Damaged(Place, name);
        var key = await keys.FindAsync(EncryptedBlock.KeyOf(block.Span), cancellationToken).ConfigureAwait(false);
        try
        {
            EncryptedBlock.Decrypt(key, name, number, block.Span);
            return block[EncryptedBlock.HeaderBytes..];
        }
        catch (AuthenticationTagMismatchException failure)
        {
            throw new DaybookException(ErrorCode.Corrupted,
                $"Object '{name}' in {Place} cannot be decrypted with key {key.Id}: it is damaged, or the key has changed. Restore the " +
                "object or the key.", failure);
        }
    }
}
