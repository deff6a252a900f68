using Microsoft.EntityFrameworkCore;

namespace Bookings;

public sealed record Customer(string Hotel, string Id, string Email);

public sealed record Room(string Hotel, int Number, decimal Price);

/// <summary>The application's own tables. They need no history, so they are not in the book.</summary>
public sealed class HotelDb(DbContextOptions<HotelDb> options, IDaybook book) : DbContext(options)
{
    public DbSet<Customer> Customers => Set<Customer>();

    public DbSet<Room> Rooms => Set<Room>();

    /// <summary>The tenant of the request, or of the event that a reaction is handling.</summary>
    private string? Hotel => book.GetCurrentTenant();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Customer>().HasQueryFilter(c => c.Hotel == Hotel).HasKey(c => new { c.Hotel, c.Id });
        modelBuilder.Entity<Room>().HasQueryFilter(r => r.Hotel == Hotel).HasKey(r => new { r.Hotel, r.Number });
        modelBuilder.Entity<Room>().HasData(new Room("north", 1, 80), new Room("north", 2, 240), new Room("south", 1, 60));
        modelBuilder.AddDaybookOutbox();
    }
}
