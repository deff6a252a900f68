using System.Net;
using System.Net.Mail;
using System.Net.Sockets;
using Daybook.Projections;

namespace Daybook.Core.Tests.Reactions;

public sealed class MailErrorTests
{
    [Fact]
    public void Timeout_of_SmtpClient_is_transient_and_its_other_general_failures_are_not()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        using var client = new SmtpClient("127.0.0.1", ((IPEndPoint)silent.LocalEndpoint).Port) { Timeout = 300 };

        var timeout = Assert.Throws<SmtpException>(() => client.Send("a@example.com", "b@example.com", "Receipt", ""));

        Assert.Equal(FailureKind.Retry, ProjectionFailures.Of(timeout));
        Assert.Equal(FailureKind.RetryThenPark, ProjectionFailures.Of(new SmtpException("Server does not support secure connections.")));
    }
}
