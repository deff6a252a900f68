using System.Reflection;

namespace Daybook.Testing.Compliance;

/// <summary>
/// The base class for ready-made test suites that verify a custom implementation of a Daybook interface, such as a read model store.
/// </summary>
/// <remarks>
/// Each public parameterless method that returns a task is one check, called a statement. Derive a test class from a suite, define how to
/// open the provider, and run each statement on a new instance with <see cref="RunAsync"/>.
/// </remarks>
public abstract class ComplianceSuite
{
    /// <summary>Returns the names of a suite's checks, for use as the data of a parameterized test.</summary>
    /// <typeparam name="TSuite">The suite, not the class derived from it.</typeparam>
    public static IReadOnlyList<string> StatementsOf<TSuite>()
        where TSuite : ComplianceSuite =>
        [.. typeof(TSuite).GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
            .Where(method => method.ReturnType == typeof(Task) && method.GetParameters().Length == 0)
            .Select(method => method.Name)
            .Order(StringComparer.Ordinal)];

    /// <summary>
    /// Runs the suite's test method with the given name. Throws <see cref="ComplianceException"/> if the implementation under test fails
    /// it.
    /// </summary>
    /// <exception cref="ComplianceException">The provider failed the check.</exception>
    protected Task RunAsync(string statement)
    {
        var method = GetType().GetMethod(statement, BindingFlags.Public | BindingFlags.Instance, Type.EmptyTypes)
            ?? throw new ArgumentException($"{GetType().Name} has no statement '{statement}'.", nameof(statement));
        return (Task)method.Invoke(this, BindingFlags.DoNotWrapExceptions, null, null, null)!;
    }

    /// <summary>Test data that depend on the seed only.</summary>
    private protected static byte[] Bytes(long seed, int length = 100)
    {
        var bytes = new byte[length];
        new Random((int)seed).NextBytes(bytes);
        return bytes;
    }
}
