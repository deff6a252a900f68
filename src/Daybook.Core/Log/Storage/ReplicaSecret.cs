using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Certificates;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>The certificate that all replicas of a book share, as it is stored. The layout is in
/// docs/internals/journal-format.md.</summary>
/// <param name="Format">The number of the layout.</param>
/// <param name="Book">The id of the book that it was made for.</param>
/// <param name="Certificate">The certificate with its private key, as PKCS #12.</param>
internal sealed record ReplicaSecret(int Format, Guid Book, byte[]? Certificate)
{
    private const int CurrentFormat = 1;

    /// <summary>Whether it was made for an earlier id of the book. It may then be known outside this cluster, and must be replaced.
    /// </summary>
    [JsonPropertyName("inherited"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsInherited { get; init; }

    /// <summary>Reads the secret. Makes a new one if there is none, or if the book was copied from the one that it belongs to.</summary>
    /// <exception cref="DaybookException">The record is damaged or of a later format, or the coordinator has failed.</exception>
    public static async Task<ReplicaSecret> EstablishAsync(ICoordinator coordinator, Guid opened, CancellationToken cancellationToken)
    {
        while (true)
        {
            var record = await coordinator.ReadAsync(BookKeys.ReplicaSecret, cancellationToken).ConfigureAwait(false);
            var stored = record is null ? null : Parse(record.Value.Span);
            if (stored?.Book == opened)
                return stored;
            // The stored id decides, so that processes from before and after a change of the id do not replace each other's secret.
            var id = await coordinator.ReadAsync(BookKeys.Id, cancellationToken).ConfigureAwait(false);
            var book = id is not null && Guid.TryParse(Encoding.ASCII.GetString(id.Value.Span), out var parsed) ? parsed : opened;
            if (stored?.Book == book)
                return stored;
            await TryWriteAsync(coordinator, New(book), record?.Version, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Assigns the stored secret to the next id of a stopped book.</summary>
    public static Task RelabelAsync(ICoordinator coordinator, Guid former, Guid next, CancellationToken cancellationToken) => ChangeAsync(
        coordinator, stored => stored.Book == former ? stored with { Book = next, IsInherited = true } : null, cancellationToken);

    /// <summary>Replaces the stored secret with a new one, unless another process has done so.</summary>
    public static Task ReplaceInheritedAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        ChangeAsync(coordinator, stored => stored.IsInherited ? New(stored.Book) : null, cancellationToken);

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>, <see cref="ErrorCode.NewerFormat"/>.</exception>
    public static ReplicaSecret Parse(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return VersionedRecord.Parse(BookKeys.ReplicaSecret, bytes, CurrentFormat, SecretJson.Default.ReplicaSecret)
                is { Format: CurrentFormat, Certificate.Length: > 0 } secret ? secret : throw Damaged();
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Corrupted)
        {
            throw Damaged(); // the parser's message may quote the record
        }
    }

    /// <param name="import">Replaces the operating system, for tests.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>, or <see cref="ErrorCode.InvalidArgument"/> if this process
    /// cannot load any private key.</exception>
    public X509Certificate2 Load(Func<byte[], X509Certificate2>? import = null)
    {
        import ??= TlsCertificates.Load;
        for (var isRetry = false; ; isRetry = true)
        {
            try
            {
                return import(Certificate!) is { HasPrivateKey: true } loaded ? loaded : throw Damaged();
            }
            catch (Exception e) when (IsKeyFailure(e))
            {
                // The exception does not tell bad bytes from a failing platform. A certificate that is known to be good does.
                UsingKeys(() => import(New(Book).Certificate!)).Dispose();
                if (isRetry)
                    throw Damaged(e);
            }
        }
    }

    /// <summary>Replicas compare the whole certificate, so its dates mean nothing, and a wrong clock does no harm.</summary>
    public static ReplicaSecret New(Guid book) => UsingKeys(() =>
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=daybook-replica", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(1000));
        return new ReplicaSecret(CurrentFormat, book, certificate.Export(X509ContentType.Pkcs12));
    });

    private static bool IsKeyFailure(Exception e) => e is CryptographicException or PlatformNotSupportedException;

    private static T UsingKeys<T>(Func<T> use)
    {
        try
        {
            return use();
        }
        catch (Exception e) when (IsKeyFailure(e))
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"This process cannot use an ECDSA P-256 key, which replicas need for TLS: {e.Message.TrimEnd('.')}. The cause is on " +
                "this machine, not in the book. Under IIS, set 'Load User Profile' for the application pool. On macOS, let the process " +
                "create a keychain in TMPDIR. On Linux, check the configuration of OpenSSL.", e);
        }
    }

    private static async Task ChangeAsync(ICoordinator coordinator, Func<ReplicaSecret, ReplicaSecret?> change, CancellationToken token)
    {
        if (await coordinator.ReadAsync(BookKeys.ReplicaSecret, token).ConfigureAwait(false) is { } record
            && change(Parse(record.Value.Span)) is { } changed)
            await TryWriteAsync(coordinator, changed, record.Version, token).ConfigureAwait(false);
    }

    private static async Task TryWriteAsync(ICoordinator coordinator, ReplicaSecret secret, long? version, CancellationToken token)
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(secret, SecretJson.Default.ReplicaSecret);
        await coordinator.TryWriteAsync(BookKeys.ReplicaSecret, bytes, version, token).ConfigureAwait(false);
    }

    private static DaybookException Damaged(Exception? inner = null) => new(ErrorCode.Corrupted,
        $"The coordination record '{BookKeys.ReplicaSecret}' is damaged. Delete it, and the replicas make a new one.", inner);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ReplicaSecret))]
internal sealed partial class SecretJson : JsonSerializerContext;
