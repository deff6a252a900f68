using System.Security.Cryptography;
using System.Text;
using Daybook.Files;

namespace Daybook.Plugins;

/// <summary>Signs a plugin's folder, so that the host can verify that its files have not changed.</summary>
/// <remarks>
/// <c>plugin.sha256</c> lists all its files with their hashes, as <c>sha256sum</c> writes them, and <c>plugin.sha256.sig</c> is the
/// signature of that list: ECDSA over SHA-256, as <c>openssl dgst</c> makes and verifies it.
/// </remarks>
public static class PluginSignature
{
    private const int HashLength = 2 * SHA256.HashSizeInBytes;
    internal const string ListName = "plugin.sha256";
    private const string SignatureName = ListName + ".sig";

    /// <summary>
    /// Signs all files that are in the folder now. Sign last: changing, adding or deleting a file later invalidates the signature.
    /// </summary>
    /// <param name="folder">The folder of the plugin.</param>
    /// <param name="privateKey">An EC key as PEM, not encrypted.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the folder has no manifest or cannot be read or written,
    /// or the key cannot sign.</exception>
    public static void Sign(string folder, string privateKey)
    {
        ArgumentException.ThrowIfNullOrEmpty(folder);
        using var key = KeyOf(privateKey);
        try
        {
            var files = PluginPackage.FilesIn(folder);
            if (!files.ContainsKey(PluginManifest.FileName))
                throw new DaybookException(
                    ErrorCode.InvalidArgument,
                        $"The folder '{folder}' has no {PluginManifest.FileName}, so it is not a plugin and cannot be signed.");
            var list = Encoding.UTF8.GetBytes(string.Concat(files.Where(IsListed).Select(file => $"{LineOf(file)}\n")));
            var signature = key.SignData(list, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);
            File.WriteAllBytes(Path.Combine(folder, ListName), list);
            File.WriteAllBytes(Path.Combine(folder, SignatureName), signature);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new DaybookException(ErrorCode.InvalidArgument, $"The plugin in '{folder}' cannot be signed: {e.Message}", e);
        }
    }

    /// <summary>Checks that files are those that the owner of a key has signed.</summary>
    /// <param name="folder">Where they were read, for messages.</param>
    /// <param name="files">All files of the folder.</param>
    /// <param name="keys">The public keys.</param>
    /// <exception cref="DaybookException">They are not; the message names the file.</exception>
    internal static void Check(string folder, IReadOnlyDictionary<string, byte[]> files, IEnumerable<string> keys)
    {
        if (!files.TryGetValue(ListName, out var list) || !files.TryGetValue(SignatureName, out var signature))
            throw PluginPackage.Refused(folder,
                $"it is not signed, and this host requires signed plugins; '{ListName}' or '{SignatureName}' is missing");
        if (!keys.Any(key => IsSignedBy(key, list, signature)))
            throw PluginPackage.Refused(
                folder, $"it is signed by a key that this host does not know, or its '{ListName}' was changed after it was signed");
        var signed = TextFile.Decode(list, ListName).Split(["\r\n", "\n"], StringSplitOptions.RemoveEmptyEntries)
            .Select(Canonical).ToHashSet(StringComparer.Ordinal);
        foreach (var file in files.Where(IsListed))
        {
            if (!signed.Remove(LineOf(file)))
                throw PluginPackage.Refused(folder, signed.Any(line => line.EndsWith($"  {file.Key}", StringComparison.Ordinal))
                    ? $"'{file.Key}' was changed after it was signed"
                    : $"'{file.Key}' was added after it was signed");
        }
        if (signed.Count > 0)
            throw PluginPackage.Refused(folder, $"'{signed.First().Split("  ", 2)[^1]}' was deleted after it was signed");
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is no such key.</exception>
    internal static ECDsa KeyOf(string pem)
    {
        ArgumentNullException.ThrowIfNull(pem);
        var key = ECDsa.Create();
        try
        {
            key.ImportFromPem(pem.AsSpan().TrimStart('\uFEFF'));
            return key;
        }
        catch (Exception e) when (e is ArgumentException or CryptographicException)
        {
            key.Dispose();
            throw new DaybookException(
                ErrorCode.InvalidArgument, "The plugin signing key must be an unencrypted EC key in PEM format.", e);
        }
    }

    /// <summary>Whether the lines of <see cref="ListName"/> name a file.</summary>
    internal static bool Lists(string[] lines, string file) =>
        Array.Exists(lines, line => line.Length > HashLength + 2 && line[(HashLength + 2)..] == file);

    private static bool IsSignedBy(string publicKey, byte[] list, byte[] signature)
    {
        using var key = KeyOf(publicKey);
        return key.VerifyData(list, signature, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);
    }

    /// <summary>A line as <see cref="LineOf"/> writes it. Tools on Windows write upper case, or a star before the name.</summary>
    private static string Canonical(string line) => line.Length > HashLength + 2 && line.AsSpan(HashLength, 2) is "  " or " *"
        ? $"{line[..HashLength].ToLowerInvariant()}  {line[(HashLength + 2)..]}"
        : line;

    private static bool IsListed(KeyValuePair<string, byte[]> file) => file.Key is not (ListName or SignatureName);

    private static string LineOf(KeyValuePair<string, byte[]> file) => $"{Convert.ToHexStringLower(SHA256.HashData(file.Value))} " +
        $" {file.Key}";
}
