using System.Security.Cryptography;
using Daybook.Certificates;
using Daybook.Core.Log;

namespace Daybook.Orleans.Tests.Security;

public sealed class ReplicaSecretTests
{
    private const string NoProfile = "The system cannot find the file specified.";

    private readonly ReplicaSecret _secret = ReplicaSecret.New(Guid.NewGuid());

    [Fact]
    public void Machine_that_loads_no_key_does_not_report_damage()
    {
        var error = Assert.Throws<DaybookException>(() => _secret.Load(_ => throw new CryptographicException(NoProfile)));

        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains(NoProfile, error.Message, StringComparison.Ordinal);
        Assert.Contains("Load User Profile", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Key_store_that_fails_once_does_not_report_damage()
    {
        var calls = 0;
        using var loaded = _secret.Load(bytes => calls++ == 0 ? throw new CryptographicException(NoProfile) : TlsCertificates.Load(bytes));

        using var expected = _secret.Load();
        Assert.Equal(expected.Thumbprint, loaded.Thumbprint);
    }

    [Fact]
    public void Changed_byte_is_damage()
    {
        _secret.Certificate![200] ^= 1;
        Assert.Equal(ErrorCode.Corrupted, Assert.Throws<DaybookException>(() => _secret.Load()).Code);
    }
}
